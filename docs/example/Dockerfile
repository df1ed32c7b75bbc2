FROM docker.io/library/node:26-trixie-slim
WORKDIR /app
COPY package.json package-lock.json ./
RUN npm ci --omit=dev --ignore-scripts
COPY src src
ENV NODE_ENV=production
USER 1000
CMD ["node", "src/main.ts"]
