// The official Go client of CloudStack, for one test.
module noderoll.io/cloudstack-client

go 1.27.0

require github.com/apache/cloudstack-go/v2 v2.19.0

require go.uber.org/mock v0.5.0 // indirect
