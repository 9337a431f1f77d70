module github.com/usherhq/usher/transport/client

go 1.27.0

require github.com/oapi-codegen/nullable v1.2.0
