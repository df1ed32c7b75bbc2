# All programs in one image, as `npm run release` makes it without a daemon: Node, and dist/ with its code caches.
FROM node:26.15.1-trixie-slim AS build
WORKDIR /src
COPY package.json package-lock.json .npmrc ./
# no scripts: `prepare` needs the source
RUN npm ci --ignore-scripts
COPY . .
# the code caches must be made by the very Node that runs later
RUN node src/tools/build/main.ts

# This base has libatomic, which Node needs. Its own Node did not make the code caches, and stays unused.
FROM gcr.io/distroless/nodejs26-debian13:nonroot
COPY --from=build /usr/local/bin/node /usr/local/bin/node
COPY --from=build /src/dist/*.cjs /src/dist/*.cache /src/dist/scripts.json /app/
ENV NODE_ENV=production
WORKDIR /app
EXPOSE 8080
ENTRYPOINT ["/usr/local/bin/node", "/app/reconcile.cjs"]
