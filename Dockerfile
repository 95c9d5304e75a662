# Image of the noderoll worker. It includes the noderoll command, for `kubectl exec`.
# To build it: docker build -t noderoll:0.15.0 .
ARG BUILD=docker.io/library/node:26
ARG BASE=docker.io/library/node:26-slim

FROM ${BUILD} AS packages
WORKDIR /app
COPY package.json package-lock.json ./
# Keep the image small. Temporal's SDK contains native libraries for five platforms, and the worker needs only one. It
# needs no source maps and no types.
RUN npm ci --omit=dev --ignore-scripts \
  && find node_modules/@temporalio/core-bridge/releases -mindepth 1 -maxdepth 1 \
    ! -name "$(uname -m)-unknown-linux-gnu" -exec rm -r {} + \
  && find node_modules -name '*.map' -delete -o -name '*.d.*ts' -delete -o -name '*.d.ts' -delete

FROM ${BUILD} AS build
WORKDIR /app
COPY package.json package-lock.json ./
RUN npm ci --ignore-scripts
COPY . .
RUN npm run build && mkdir bin && ln -s /app/dist/cli/main.js bin/noderoll && chmod +x dist/cli/main.js

FROM ${BASE}
WORKDIR /app
# The provider ssh uses the OpenSSH client, which starts only for a user who is in /etc/passwd.
RUN command -v ssh || { apt-get update && apt-get install -y --no-install-recommends openssh-client \
  && rm -rf /var/lib/apt/lists/*; }
RUN echo 'noderoll:x:65532:65532::/nonexistent:/usr/sbin/nologin' >> /etc/passwd
# Temporal's SDK uses the CA certificates of the system. The slim image has none.
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
COPY --from=packages /app/node_modules node_modules
COPY --from=build /app/bin /usr/local/bin
COPY --from=build /app/package.json /app/LICENSE ./
COPY --from=build /app/dist dist
COPY --from=build /app/recipes recipes
ENV NODE_ENV=production NODEROLL_HEALTH_PORT=8080
USER 65532:65532
EXPOSE 8080
HEALTHCHECK --start-period=30s CMD ["node", "-e", "fetch('http://127.0.0.1:' + process.env.NODEROLL_HEALTH_PORT + '/healthz').then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(1))"]
ENTRYPOINT ["noderoll"]
CMD ["worker"]
