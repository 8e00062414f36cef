# Three local nodes on 127.0.0.1:8081, 8082 and 8083:
#
#   docker compose up -d
#   docker compose down      (-v deletes the data as well)
#
# The nodes are defined in docker/docker-compose.yml. See docs/operate/deploy.md for settings and optional services.

services:
  n1:
    extends: {file: docker/docker-compose.yml, service: n1}
  n2:
    extends: {file: docker/docker-compose.yml, service: n2}
  n3:
    extends: {file: docker/docker-compose.yml, service: n3}

volumes:
  n1-data:
  n2-data:
  n3-data:
