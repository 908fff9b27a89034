# The defaults of flomd that the image overrides. You can override them in turn with /config/application.yml, environment
# variables (FLOM_DAEMON_UNICASTPORT=…) or arguments (--flom.daemon.unicast-port=…).

flom:
  daemon:
    # A container has its own network. Published ports and network policies control who can connect.
    unicast-address: 0.0.0.0

server:
  # Probes and scrapes come from outside the container.
  address: 0.0.0.0
