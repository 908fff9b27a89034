# Encrypts both ports, and requires a token from the Secret flomd-clients. cert-manager creates the certificate.
tls:
  issuer: locks-ca
  clientsSecret: flomd-clients
