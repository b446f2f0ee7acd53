# Publishes what has a new version: the packages, their git tags, the container image and the Helm chart. It also
# builds the wheels. A second run continues where the first one stopped. See docs/internals/releasing.md.
name: release
on: workflow_dispatch
concurrency: release
permissions:
  contents: read
jobs:
  test:
    if: github.ref_name == github.event.repository.default_branch
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version-file: .node-version
          package-manager-cache: false
      - uses: mamba-org/setup-micromamba@v2
      # As root the tests install the programs that they need.
      - run: sudo env "PATH=$PATH" .ci/run
      - run: sudo env "PATH=$PATH" npm run test:nightly

  packages:
    needs: test
    runs-on: ubuntu-latest
    timeout-minutes: 30
    environment: release
    permissions:
      contents: read
      id-token: write # npm trusts this workflow, and records it as the provenance
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      - name: Name this repository in the manifests, as provenance requires
        run: |
          repository=(repository.type=git "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git")
          npm pkg set "${repository[@]}"
          for manifest in packages/*/package.json apps/*/package.json; do
            folder=$(dirname "$manifest")
            (cd "$folder" && npm pkg set "${repository[@]}" "repository.directory=$folder")
          done
      - run: npm run build
      - run: npm run release

  wheels:
    needs: test
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version-file: .node-version
          package-manager-cache: false
      - run: npm run build
      - run: node tools/wheels.mjs wheels
      - uses: actions/upload-artifact@v7
        with:
          name: wheels
          path: wheels

  tags:
    needs: packages
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - name: Tag each new version
        run: |
          for manifest in package.json packages/*/package.json apps/*/package.json; do
            [ "$(jq .private "$manifest")" = true ] && continue
            tag=$(jq --raw-output '.name + "@" + .version' "$manifest")
            git show-ref --quiet --verify "refs/tags/$tag" || git tag "$tag"
          done
          git push --tags

  image:
    needs: packages
    runs-on: ubuntu-latest
    timeout-minutes: 30
    environment: release
    permissions:
      contents: read
      packages: write
    env:
      IMAGE: ${{ vars.IMAGE }}
      REGISTRY_USER: ${{ secrets.REGISTRY_USER || github.actor }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: docker/setup-qemu-action@v3
      - uses: docker/setup-buildx-action@v3
      - name: Log in to the registry
        env:
          REGISTRY_TOKEN: ${{ secrets.REGISTRY_TOKEN || github.token }}
        run: |
          : "${IMAGE:?set the variable IMAGE to registry/owner/gomq}"
          docker login "${IMAGE%%/*}" --username "$REGISTRY_USER" --password-stdin <<< "$REGISTRY_TOKEN"
      - name: Build and push the broker's version, unless the registry has it
        run: |
          version=$(jq --raw-output .version apps/broker/package.json)
          if docker buildx imagetools inspect "$IMAGE:$version" > /dev/null; then exit 0; fi
          docker buildx build --platform linux/amd64,linux/arm64 --file apps/broker/Dockerfile \
            --tag "$IMAGE:latest" --tag "$IMAGE:$version" --push .

  chart:
    needs: image
    runs-on: ubuntu-latest
    timeout-minutes: 10
    environment: release
    permissions:
      contents: read
      packages: write
    env:
      IMAGE: ${{ vars.IMAGE }}
      REGISTRY_USER: ${{ secrets.REGISTRY_USER || github.actor }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          environment-name: helm
          create-args: kubernetes-helm
      - name: Package the chart with the name of the image
        shell: bash -el {0}
        run: |
          sed --in-place "s|^  repository: gomq$|  repository: $IMAGE|" ops/chart/values.yaml
          helm package ops/chart
      - name: Push it to charts/gomq beside the image, unless the registry has it
        shell: bash -el {0}
        env:
          REGISTRY_TOKEN: ${{ secrets.REGISTRY_TOKEN || github.token }}
        run: |
          version=$(node -p "require('./apps/broker/package.json').version")
          helm registry login "${IMAGE%%/*}" --username "$REGISTRY_USER" --password-stdin <<< "$REGISTRY_TOKEN"
          charts="oci://${IMAGE%/*}/charts"
          helm show chart "$charts/gomq" --version "$version" > /dev/null || helm push "gomq-$version.tgz" "$charts"
