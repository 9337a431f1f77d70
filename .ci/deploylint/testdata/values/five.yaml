nodes: {replicas: 5, voters: 5}
gateways: {enabled: true, replicas: 4, autoscaling: {enabled: false}}
