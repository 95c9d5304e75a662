variable "pool" {
  description = "The resource of the pool, such as aws_eks_node_group.web. Only this reference makes Terraform wait for the move."
  type        = object({ id = string })
  nullable    = false
}

variable "nodes" {
  description = "The labels that the old and the new pool have, and no other, such as role=web."
  type        = string
  nullable    = false
}

variable "to" {
  description = "The label that names the new pool, such as eks.amazonaws.com/nodegroup=NAME."
  type        = string
  nullable    = false

  validation {
    condition     = can(regex("^[^=!,]+=[^=,]+$", var.to))
    error_message = "Write one label with the name of the pool, as KEY=NAME."
  }
}

variable "replaces" {
  description = "Only if noderoll asks: by the name of the new pool, the pools that its apply deletes, such as { \"web-2\" = [\"web-1\"] }."
  type        = map(list(string))
  default     = {}
  nullable    = false
}

variable "kubeconfig" {
  description = "The path of a kubeconfig. Default: KUBECONFIG, or ~/.kube/config."
  type        = string
  default     = null
  # Otherwise, an error could print a kubeconfig that was given in place of its path.
  sensitive = true
}

variable "context" {
  description = "The context of the cluster. Only with the input kubeconfig, the default is the current one."
  type        = string
  default     = null
}

variable "soak" {
  description = "How long noderoll watches the new pool, such as 30m. Default: 10m."
  type        = string
  default     = null
}

variable "options" {
  description = "Further arguments of noderoll drain, such as [\"--autoscaler\"]."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition     = !anytrue([for one in var.options : can(regex("^(--dry-run|--help|--version|-y*[hV])", one))])
    error_message = "With --dry-run, --help or --version, noderoll would move nothing, and Terraform would delete the old pool. Remove that option."
  }

  validation {
    condition     = !anytrue([for one in var.options : can(regex("^(-l|--selector|--to)(=|$)", one))])
    error_message = "Use the inputs \"nodes\" and \"to\" in place of -l, --selector and --to."
  }
}

variable "program" {
  description = "The words that start noderoll, such as [\"kubectl\", \"noderoll\"]."
  type        = list(string)
  default     = ["noderoll"]
  nullable    = false
}
