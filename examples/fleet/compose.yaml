services:
  queue:
    image: valkey/valkey:9
    user: valkey
    # The configuration goes to standard input, which keeps the password out of the process list.
    command:
      - sh
      - -ec
      - |
        test -s /run/secrets/password
        exec valkey-server - <<EOF
        appendonly yes
        maxmemory-policy noeviction
        requirepass $$(cat /run/secrets/password)
        EOF
    secrets: [password]
    ports: ['127.0.0.1:6379:6379']
    volumes: ['queue:/data']
    restart: unless-stopped

  worker:
    build:
      context: ..
      dockerfile: fleet/Dockerfile
    command:
      - sh
      - -ec
      - |
        export FAULTLINE_QUEUE="redis://:$$(cat /run/secrets/password)@queue:6379"
        exec node_modules/.bin/faultline worker --jobs 2
    secrets: [password]
    depends_on: [queue]
    init: true
    stop_grace_period: 40s
    # A worker exits if the server is not ready when it starts.
    restart: unless-stopped

secrets:
  password:
    file: ${QUEUE_PASSWORD_FILE:?set it to the path of a file with the password, outside the project}

volumes:
  queue:
