# The build context is the root of the repository:  docker build -f apps/broker/Dockerfile -t gomq .

# This stage makes only JavaScript, so it runs once, without emulation, for the images of all processors.
FROM --platform=${BUILDPLATFORM:-linux} node:26-slim AS build
WORKDIR /gomq
COPY . .
# Injected: our own packages are copied into /broker, not linked to this stage.
RUN npm run build \
 && npx --yes "$(node -p "require('./package.json').packageManager")" --config.inject-workspace-packages=true --filter @gomq/broker deploy --prod /broker

FROM node:26-slim
COPY --from=build /broker /broker
COPY --from=build /gomq/apps/gomqctl/package.json /gomqctl/
COPY --from=build /gomq/apps/gomqctl/dist/gomqctl.js /gomq/apps/gomqctl/dist/compile-cache.js /gomqctl/dist/
COPY --from=build /gomq/apps/gomqctl/dist/s3 /gomqctl/dist/s3
COPY --from=build /gomq/apps/gomqctl/bin /gomqctl/bin
# docker exec gomq gomqctl list
RUN install -d -o node -g node /data
RUN install -d -o node -g node /broker/node_modules/.cache/gomq /gomqctl/node_modules/.cache/gomq
RUN ln -s /gomqctl/bin/gomqctl.js /usr/local/bin/gomqctl
# A container has its own network, so the broker must listen on all addresses. It starts only with users, or with GOMQ_INSECURE=true.
ENV NODE_ENV=production \
    GOMQ_DATA_DIR=/data \
    GOMQ_TCP=0.0.0.0:9000 \
    GOMQ_HTTP=0.0.0.0:8000 \
    GOMQ_MQTT=0.0.0.0:1883 \
    GOMQ_READY_FILE=/tmp/gomq-ready \
    GOMQ_REQUIRE_LOGIN=true
USER node
# One start fills the compile caches. Node.js reads only a cache of the same user.
RUN set -e; gomqctl --version; data=$(mktemp -d); \
    node /broker/bin/gomq.js --data-dir "$data" --tcp 127.0.0.1:0 --http 127.0.0.1:0 --mqtt 127.0.0.1:0 & \
    until [ -e "$GOMQ_READY_FILE" ]; do kill -0 $!; sleep 0.1; done; \
    kill $!; wait $!; rm -r "$data"
VOLUME /data
# The health check needs the ready file, also if the root is read-only.
VOLUME /tmp
EXPOSE 9000 8000 1883
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=10s --timeout=3s --start-period=10s \
  CMD ["node", "/broker/bin/gomq-health.js"]
# Flags may follow:  docker run gomq --log-level debug
ENTRYPOINT ["node", "/broker/bin/gomq.js"]
