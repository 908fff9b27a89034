# Exposes only the lock port to external clients, through a load balancer.
service:
  type: LoadBalancer
  loadBalancerSourceRanges:
    - 192.0.2.0/24
  externalAnnotations:
    service.beta.kubernetes.io/aws-load-balancer-type: nlb
