# Requires client certificates on the lock port, for the original FLoM clients. HTTP is not encrypted; see tls.yaml.
tls:
  issuer: locks-ca
config:
  flom:
    access:
      rules:
        - allow principal=*.example.com
        - allow principal=flomd
        - deny
