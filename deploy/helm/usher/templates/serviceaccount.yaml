{{- if .Values.serviceAccount.create -}}
apiVersion: v1
kind: ServiceAccount
{{ include "usher.metadata" (dict "root" . "name" (include "usher.serviceAccount" . | quote) "app" (include "usher.name" .) "annotations" .Values.serviceAccount.annotations) }}
automountServiceAccountToken: false
{{- end }}
