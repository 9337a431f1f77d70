package: client
generate: {models: true, client: true}
compatibility: {always-prefix-enum-values: true}
output-options:
  name-normalizer: ToCamelCaseWithInitialisms
  additional-initialisms: [IDs, SHA256]
  skip-prune: true # only x-usher names the bodies and the responses
  skip-enum-validate: true # answers may get new values
  nullable-type: true
  generate-types-for-anonymous-schemas: true
  type-mapping:
    number: {default: {type: float64}}
    string: {formats: {date: {type: string}}}
  user-templates:
    imports.tmpl: imports.tmpl
    client.tmpl: calls.tmpl
    union.tmpl: union.tmpl
    client-with-responses.tmpl: "{{print}}\n" # nothing: calls.tmpl returns the responses themselves
