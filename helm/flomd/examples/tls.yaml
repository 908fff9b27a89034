# Requires TLS with client certificates. cert-manager creates the server's certificate with this issuer.
tls:
  issuer: locks-ca
config:
  flom:
    access:
      rules:
        - allow principal=*.example.com
        - allow principal=flomd
        - deny
