# Backs up the cluster of compose.yaml daily to the volume "backups", and keeps the last seven backups:
#
#   docker compose -f compose.yaml -f docker/docker-compose.backup.yml up -d
#   docker compose -f compose.yaml -f docker/docker-compose.backup.yml cp backup:/backups .
#
# With docker-compose.secure.yml, HOLDFAST_BACKUP_KEY is a key with the role admin.

services:
  backup:
    image: curlimages/curl:8.17.0
    entrypoint: ["/bin/sh", "-c", "while :; do until /bin/sh /save; do sleep 60; done; sleep 86400; done"]
    environment:
      HOLDFAST_URL: http://n1:8080 http://n2:8080 http://n3:8080
      HOLDFAST_KEY: ${HOLDFAST_BACKUP_KEY:-}
      KEEP: ${HOLDFAST_BACKUPS_KEPT:-7}
    restart: unless-stopped
    # Runs as root, without privileges, because root owns the volume.
    user: "0:0"
    mem_limit: 64m
    read_only: true
    cap_drop: ["ALL"]
    security_opt: ["no-new-privileges:true"]
    volumes:
      - ./k8s/components/backup/save:/save:ro
      - backups:/backups

volumes:
  backups:
