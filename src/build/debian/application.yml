# Settings of the flomd service. /usr/share/doc/flomd/application.yml lists all settings with their defaults.
# To apply a change, restart the service: systemctl restart flomd

flom:
  daemon:
    # Set this to 0.0.0.0 to accept clients from other hosts. Any client that can reach the port can then take locks.
    unicast-address: 127.0.0.1
