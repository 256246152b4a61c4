services:
  db:
    image: ${POSTGRES_IMAGE:-postgres:17}
    environment:
      POSTGRES_USER: shop
      # No password: the port is not published.
      POSTGRES_HOST_AUTH_METHOD: trust
    expose: ['5432']
    volumes: ['data:/var/lib/postgresql/data']

  app:
    build:
      context: .
      args:
        NODE_IMAGE: ${NODE_IMAGE:-node:24-slim}
    environment:
      DATABASE_URL: postgres://shop@db:5432/postgres
      # faultline sets the variable from --option bug.
      BUG: ${FAULTLINE_OPTION_BUG:-none}
    init: true
    depends_on: [db]
    ports: ['127.0.0.1::3000']
    deploy:
      replicas: 2

volumes:
  data: {}
