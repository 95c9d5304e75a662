{{- /* A user may have applied test-pod.yaml with kubectl, for a move. Helm refuses to take such objects over. */}}
{{- if and .Values.rbac .Values.testPod }}
{{- $text := .Files.Get "test-pod.yaml"
  | replace "  - { kind: ServiceAccount, name: noderoll-drain, namespace: kube-system }\n" ""
  | replace "\n    name: noderoll\n    namespace: noderoll\n" (include "noderoll.subject" .) }}
{{- range regexSplit "(?m)^---$" $text -1 }}
{{- $object := fromYaml . }}
{{- $live := lookup $object.apiVersion $object.kind ($object.metadata.namespace | default "") $object.metadata.name }}
{{- $isForeign := and $live (not (include "noderoll.isOfThisRelease" (list $ $live))) }}
{{- if eq $object.kind "Namespace" }}
{{- /* Others can use it, and a new installation would fail while it is terminating. */}}
{{- $_ := set $object.metadata "annotations" (dict "helm.sh/resource-policy" "keep" "argocd.argoproj.io/sync-options" "Prune=false,Delete=false") }}
{{- else if and $isForeign (eq $object.kind "RoleBinding") }}
{{- $_ := set $object.metadata "name" (printf "%s-%s" $object.metadata.name $.Release.Namespace) }}
{{- $isForeign = false }}
{{- end }}
{{- if not $isForeign }}
---
{{ toYaml $object }}
{{- end }}
{{- end }}
{{- end }}
