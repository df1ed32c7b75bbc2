# All programs in one image, as `npm run release` makes it without a daemon: Node, and dist/ with its code caches.
FROM node:24-bookworm-slim AS build
WORKDIR /src
COPY package.json package-lock.json .npmrc ./
# no scripts: `prepare` needs the source, and this image has its own Node
RUN npm ci --ignore-scripts
COPY . .
# the code caches must be made by the very Node that runs later
RUN node src/tools/build/main.ts

FROM gcr.io/distroless/cc-debian13:nonroot
COPY --from=build /usr/local/bin/node /usr/local/bin/node
COPY --from=build /src/dist/*.cjs /src/dist/*.cache /src/dist/scripts.json /app/
ENV NODE_ENV=production
WORKDIR /app
EXPOSE 8080
ENTRYPOINT ["/usr/local/bin/node", "/app/reconcile.cjs"]
