# A tag like v1.2.3 becomes a release. The image gets the name of this repository in REGISTRY.
name: release
on:
  push:
    tags: ['v*']

permissions: {}

jobs:
  test:
    permissions:
      contents: read
    uses: ./.github/workflows/schedule.yaml

  release:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write # the release page
      packages: write # the image
      id-token: write # signatures without a key
      attestations: write
    env:
      REGISTRY: ghcr.io
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version-file: .node-version
          package-manager-cache: false
      - uses: sigstore/cosign-installer@6f9f17788090df1f26f669e9d70d6ae9567deba6 # v4.1.2
      - name: Find the names, and what to know before an upgrade
        run: |
          version=${GITHUB_REF_NAME#v}
          echo "VERSION=$version" >>"$GITHUB_ENV"
          echo "IMAGE=$REGISTRY/${GITHUB_REPOSITORY,,}" >>"$GITHUB_ENV"
          awk -v version="$version" '/^## /{ours = $2 == version; next} ours' CHANGELOG.md >notes.md
          grep -q . notes.md || { echo "CHANGELOG.md has no section $version"; exit 1; }
          # The notes are shown outside the repository's tree, so their links name the files of this tag.
          sed -i "s|](docs/|]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/docs/|g" notes.md
      - run: npm ci
      - run: npm run release -- --image "$IMAGE" --version "$VERSION"
      - name: Push the image
        id: image
        run: |
          docker login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          skopeo copy --all --preserve-digests --digestfile digest oci-archive:dist/release/mysql-operator-image.tar "docker://$IMAGE:$VERSION"
          grep -q "$(cat digest)" dist/release/mysql-operator.yaml
          echo "digest=$(cat digest)" >>"$GITHUB_OUTPUT"
        env:
          TOKEN: ${{ github.token }}
      - name: Sign the image and the checksums
        run: |
          cosign sign --yes "$IMAGE@$DIGEST"
          cosign sign-blob --yes --bundle dist/release/SHA256SUMS.sigstore.json dist/release/SHA256SUMS
        env:
          DIGEST: ${{ steps.image.outputs.digest }}
      - name: Attest how the image was built
        uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-name: ${{ env.IMAGE }}
          subject-digest: ${{ steps.image.outputs.digest }}
          push-to-registry: true
          create-storage-record: false
      - name: Attest what is inside
        uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-name: ${{ env.IMAGE }}
          subject-digest: ${{ steps.image.outputs.digest }}
          sbom-path: dist/release/mysql-operator.cdx.json
          push-to-registry: true
          create-storage-record: false
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --title "$VERSION" --notes-file notes.md dist/release/*
        env:
          GH_TOKEN: ${{ github.token }}
