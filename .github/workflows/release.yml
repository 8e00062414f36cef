# Builds and publishes a release. docs/internals/releasing.md lists the accounts that this requires.
# Each destination has its own job, so that a failed one can be repeated alone.
name: Release

on:
  push:
    tags:
      - v[0-9]+.[0-9]+.[0-9]+
      - v[0-9]+.[0-9]+.[0-9]+-M[0-9]+
      - v[0-9]+.[0-9]+.[0-9]+-RC[0-9]+

permissions:
  contents: read

defaults:
  run:
    # Naming the shell turns on pipefail.
    shell: bash

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: read
      pages: read
    steps:
      - name: Check the secrets before anything is published
        if: env.COMPLETE != 'true'
        env:
          COMPLETE: ${{ secrets.CENTRAL_USERNAME != '' && secrets.CENTRAL_PASSWORD != '' && secrets.GPG_PRIVATE_KEY != '' }}
        run: |
          echo "::error::A secret is missing; add those that docs/internals/releasing.md lists"
          exit 1
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-python@v7
        with:
          python-version: "3.11"
      - uses: azure/setup-helm@v5
      - id: pages
        uses: actions/configure-pages@v6
      - run: pip install 'h11==0.16.*' 'hatchling==1.*' 'sphinx==9.*'
      - name: Build the files
        env:
          HOLDFAST_SOURCE_URL: ${{ github.server_url }}/${{ github.repository }}
          HOLDFAST_SITE_BASE: ${{ steps.pages.outputs.base_path }}/
        run: |
          HOLDFAST_IMAGE_REPOSITORY="ghcr.io/${GITHUB_REPOSITORY,,}" tools/packages/release "${GITHUB_REF_NAME#v}"
          mv "target/dist/${GITHUB_REF_NAME#v}" target/files
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: target/files
          compression-level: 0
          if-no-files-found: error

  image-and-chart:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      packages: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - uses: azure/setup-helm@v5
      - name: Push to GitHub's container registry
        env:
          TOKEN: ${{ github.token }}
        run: |
          version=${GITHUB_REF_NAME#v}
          image=ghcr.io/${GITHUB_REPOSITORY,,}:$version
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          docker load --input holdfast-*-image-*.tar.gz
          docker tag "holdfast:$version" "$image"
          docker push "$image"
          helm push chart/*.tgz "oci://ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/charts"

  maven:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - name: Sign the artifacts
        working-directory: maven
        env:
          KEY: ${{ secrets.GPG_PRIVATE_KEY }}
          PASSPHRASE: ${{ secrets.GPG_PASSPHRASE }}
        run: |
          gpg --batch --import <<<"$KEY"
          for file in io/holdfast/*/*/*.{jar,pom}; do
            gpg --batch --pinentry-mode loopback --passphrase-fd 0 --armor --detach-sign "$file" <<<"$PASSPHRASE"
          done
          zip -qr ../bundle.zip io
      - name: Upload to Maven Central, and wait for its validation
        env:
          CREDENTIALS: ${{ secrets.CENTRAL_USERNAME }}:${{ secrets.CENTRAL_PASSWORD }}
        run: |
          post() {
            curl -fsS -X POST -H "Authorization: Bearer $(printf %s "$CREDENTIALS" | base64 -w 0)" \
              "https://central.sonatype.com/api/v1/publisher/$1" "${@:2}"
          }
          deployment=$(post 'upload?publishingType=AUTOMATIC' --form bundle=@bundle.zip)
          while sleep 15; do
            status=$(post "status?id=$deployment" --retry 5)
            case $(jq -r .deploymentState <<<"$status") in
              PENDING | VALIDATING | VALIDATED) ;;
              PUBLISHING | PUBLISHED) break ;;
              *) echo "$status"; exit 1 ;;
            esac
          done

  pypi:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    environment: pypi
    permissions:
      id-token: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - uses: pypa/gh-action-pypi-publish@release/v1
        with:
          packages-dir: python

  npm:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      id-token: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: Publish as a trusted publisher
        env:
          CHANNEL: ${{ contains(github.ref_name, '-') && 'next' || 'latest' }}
        run: |
          # The owner publishes the first version, because only an existing package can have a trusted publisher.
          if [ -n "$(npm view "holdfast-client@${GITHUB_REF_NAME#v}" version 2>/dev/null)" ]; then
            echo "::notice::This version is already on npm"
            exit
          fi
          tar -xzf npm/*.tgz
          cd package
          # The registry compares this with the repository of the workflow.
          npm pkg set repository.type=git "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
          npm publish --ignore-scripts --tag "$CHANNEL"

  site:
    needs: downloads
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    environment: github-pages
    permissions:
      id-token: write
      pages: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - run: mkdir html && tar -xzf holdfast-*-site.tar.gz -C html --strip-components 1
      - uses: actions/upload-pages-artifact@v5
        with:
          name: pages-${{ github.run_attempt }}
          path: html
      - uses: actions/deploy-pages@v5
        with:
          artifact_name: pages-${{ github.run_attempt }}

  # This announces the release, so it waits for the registries.
  downloads:
    needs: [image-and-chart, maven, pypi, npm]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - name: Create the GitHub release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          PRERELEASE: ${{ contains(github.ref_name, '-') }}
        run: |
          # Assets have no directories, and no tilde in their names, so they need their own list of checksums.
          mkdir assets
          for file in holdfast* chart/* python/* npm/*; do mv "$file" "assets/$(basename "$file" | tr '~' .)"; done
          (cd assets && sha256sum -- *) >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" assets/* SHA256SUMS --verify-tag "--prerelease=$PRERELEASE" \
            --notes "See the [changelog]($GITHUB_SERVER_URL/$GH_REPO/blob/$GITHUB_REF_NAME/CHANGELOG.md)."
