{{- /* Helm reads every number of a values file as a float, and would print 20261225 as 2.0261225e+07. */}}
{{- define "noderoll.text" }}
{{- if kindIs "string" . }}{{ . }}{{ else }}{{ toJson . }}{{ end }}
{{- end }}

{{- /* Labels or annotations. Kubernetes accepts only texts as their values. */}}
{{- define "noderoll.texts" }}
{{- $texts := dict }}
{{- range $key, $value := . }}{{ $_ := set $texts $key (include "noderoll.text" $value) }}{{ end }}
{{- toYaml $texts }}
{{- end }}

{{- define "noderoll.image" }}
{{- $image := .Values.image }}
{{- if $image.digest }}
{{- printf "%s@%s" $image.repository $image.digest }}
{{- else if and (kindIs "float64" $image.tag) (lt (int64 $image.tag) 100) }}
{{- fail "image.tag is a number, and YAML reads 1.0 as 1; put quotes around the tag" }}
{{- else }}
{{- printf "%s:%s" $image.repository (include "noderoll.text" ($image.tag | default .Chart.AppVersion)) }}
{{- end }}
{{- end }}

{{- /* After `helm upgrade --reuse-values`, the sections of a newer chart are missing. The parentheses allow that. */}}
{{- define "noderoll.serviceAccount" }}
{{- (.Values.serviceAccount).name | default "noderoll" }}
{{- end }}

{{- /* The name and the namespace of the workers in a role binding. */}}
{{- define "noderoll.subject" }}
{{- printf "\n    name: %s\n    namespace: %s\n" (include "noderoll.serviceAccount" .) .Release.Namespace }}
{{- end }}

{{- /*
Whether the workers may patch pods: limited, unlimited or off. Without a cluster, `helm template` assumes a new version
but knows no kinds. So `auto` checks the kind, and `true` prefers a policy that may fail to a missing one.
*/}}
{{- define "noderoll.podPatches" }}
{{- $wanted := and .Values.rbac .Values.startFirst | toString }}
{{- $hasPolicies := .Capabilities.APIVersions.Has "admissionregistration.k8s.io/v1/ValidatingAdmissionPolicy" }}
{{- if eq $wanted "true" }}{{ semverCompare "<1.30.0-0" .Capabilities.KubeVersion.Version | ternary "unlimited" "limited" }}
{{- else if and (eq $wanted "auto") $hasPolicies }}limited
{{- else }}off
{{- end }}
{{- end }}

{{- /* The name of a Secret may have dots and 253 characters. The name of a volume may not. */}}
{{- define "noderoll.secretVolume" }}
{{- if regexMatch "^[a-z][-a-z0-9]{0,62}$" . }}{{ . }}{{ else }}secret-{{ sha256sum . | trunc 12 }}{{ end }}
{{- end }}
