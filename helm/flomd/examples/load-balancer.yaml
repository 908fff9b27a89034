# Serves external clients of all kinds through a load balancer, with TLS and tokens. Metrics stay inside Kubernetes.
tls:
  issuer: locks-ca
  clientsSecret: flomd-clients
allowedHosts:
  - locks.example.com
service:
  managementPort: 8081
  type: LoadBalancer
  loadBalancerSourceRanges:
    - 192.0.2.0/24
  externalAnnotations:
    service.beta.kubernetes.io/aws-load-balancer-type: nlb
