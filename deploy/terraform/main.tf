# Moves the pods to a new node pool, before Terraform deletes the old one. See docs/recipes/terraform.md.

terraform {
  required_version = ">= 1.5"
}

locals {
  kubeconfig = nonsensitive(var.kubeconfig) == null ? null : pathexpand(nonsensitive(var.kubeconfig))
  arguments = concat(
    ["drain"],
    var.options,
    ["--selector=${var.nodes}", "--to=${var.to}", "--take-over-silent"],
    [for name, value in { kubeconfig = local.kubeconfig, context = var.context, soak = var.soak } : "--${name}=${value}" if value != null],
  )
}

resource "terraform_data" "move" {
  triggers_replace = var.pool.id
  input            = plantimestamp()

  lifecycle {
    # This gives the pool the same order, and makes its deletion wait for the move.
    create_before_destroy = true
    ignore_changes        = [input]

    # Terraform would print the value beside a failed validation of the variable.
    precondition {
      condition     = !can(regex("[\\n{]|[^/]{256}", var.kubeconfig))
      error_message = "Give the path of a kubeconfig, and not its content."
    }

    # Another cluster can have a pool of the same name, and then nothing to move.
    precondition {
      condition     = coalesce(var.context, local.kubeconfig, "-") != "-"
      error_message = "Set \"context\", or \"kubeconfig\" to a file for this cluster. The current context could be another cluster, whose all-clear would delete your old pool."
    }

    precondition {
      condition     = regex("[^:/]*$", var.pool.id) == regex("[^=]*$", var.to)
      error_message = "The id of the pool does not end with the value in \"to\", so the pods would move to another pool. Take that name from the pool's resource."
    }
  }

  provisioner "local-exec" {
    # Each input is one argument, so no shell reads it as code.
    interpreter = concat(["/bin/sh", "${path.module}/run.sh"], var.program, local.arguments)
    command     = "--yes"
    quiet       = true
  }
}

# Remembers the labels of the first move. With other labels, a move could find no old node, and still succeed.
resource "terraform_data" "nodes" {
  input      = var.nodes
  depends_on = [terraform_data.move]

  lifecycle {
    ignore_changes = [input]
  }
}

# Terraform can save a resource as created while its provisioner runs. So the same apply must also create this one.
resource "terraform_data" "ended" {
  triggers_replace = terraform_data.move.id
  input            = plantimestamp()

  lifecycle {
    create_before_destroy = true
    ignore_changes        = [input]

    precondition {
      condition     = terraform_data.nodes.input == var.nodes
      error_message = "\"nodes\" was ${terraform_data.nodes.input}, so ${var.nodes} could miss the old pool. Use labels that both pools have. If \"kubectl get nodes -l ${var.nodes}\" lists all old nodes, apply with -replace for this module's terraform_data.nodes."
    }

    postcondition {
      condition     = self.input == terraform_data.move.input
      error_message = "An earlier apply was killed, so its move may not have ended. Repeat the move: apply with -replace for this module's terraform_data.move, such as -replace=module.move.terraform_data.move."
    }
  }
}
