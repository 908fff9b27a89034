# Settings of the service. All of them, with their defaults, are in /usr/share/doc/flomd/application.yml.
# A restart makes it read them: systemctl restart flomd

flom:
  daemon:
    # 0.0.0.0 lets in clients on other hosts: every one that reaches the port can then take locks.
    unicast-address: 127.0.0.1
