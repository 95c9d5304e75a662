{{- $patches := include "noderoll.podPatches" . }}
{{- if ne $patches "off" }}
{{- $user := printf "system:serviceaccount:%s:%s" .Release.Namespace (include "noderoll.serviceAccount" .) }}
{{- $text := .Files.Get "start-first.yaml"
  | replace "system:serviceaccount:noderoll:noderoll" $user
  | replace "\n    name: noderoll\n    namespace: noderoll\n" (include "noderoll.subject" .) }}
{{- /* A user may have applied start-first.yaml with kubectl. Helm refuses to take objects with the same names over. */}}
{{- $name := printf "noderoll-start-first-%s" .Release.Namespace }}
{{- range regexSplit "(?m)^---$" $text -1 }}
{{- $object := fromYaml . }}
{{- $_ := set $object.metadata "name" $name }}
{{- if ($object.spec).policyName }}{{ $_ := set $object.spec "policyName" $name }}{{ end }}
{{- $isPolicy := ne $object.kind "ClusterRoleBinding" }}
{{- if or (not $isPolicy) (eq $patches "limited") }}
---
{{ toYaml $object }}
{{- /*
Helm creates policies last, and keeps the role binding if that fails. So a hook first tries a short-lived copy.
`lookup` finds nothing in `helm template`, whose output could leave that copy behind.
*/}}
{{- if and $isPolicy (lookup "v1" "Namespace" "" "kube-system") }}
{{- $hook := dict "helm.sh/hook" "pre-install,pre-upgrade" "helm.sh/hook-weight" "-1" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
---
{{ set $object "metadata" (dict "name" (printf "%s-trial" $name) "annotations" $hook) | toYaml }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
