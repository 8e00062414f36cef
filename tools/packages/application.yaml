# The settings of this node. After a change: systemctl restart holdfast
holdfast:
  node:
    id: n1
    data-dir: /var/lib/holdfast
    # The address that the other nodes connect to
    #peer-host: 10.0.0.1
  # Runs as a single node unless members are listed: NAME/HOST:PEER_PORT/CLIENT_URL for each, identical on all nodes
  #cluster:
  #  members: n1/10.0.0.1:7080/http://10.0.0.1:8080,n2/10.0.0.2:7080/http://10.0.0.2:8080,n3/10.0.0.3:7080/http://10.0.0.3:8080

# Accepting remote clients requires API keys or a trusted network. See docs/operate/security.md
#server:
#  address: 0.0.0.0
