services:
  postgres:
    image: postgres:17
    environment:
      POSTGRES_PASSWORD: shop
    ports:
      - 127.0.0.1:5432:5432
  # Give the services of your workers `depends_on: [gomq]`, so that they stop before the broker.
  gomq:
    build:
      context: ../..
      dockerfile: apps/broker/Dockerfile
    environment:
      # No login, so the port is published only on loopback.
      GOMQ_INSECURE: "true"
    init: true
    # Longer than the broker's --shutdown-timeout-ms.
    stop_grace_period: 20s
    ports:
      - 127.0.0.1:9000:9000
