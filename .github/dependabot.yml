version: 2

updates:
  # Each update of the server has its own pull request, so that its release notes are read.
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    open-pull-requests-limit: 20

  - package-ecosystem: maven
    directories:
      - /bench
      - /clients/java
      - /clients/java/sample/src/test/fresh
    schedule:
      interval: weekly
    ignore:
      - dependency-name: "io.holdfast:*"
    groups:
      java-clients:
        update-types: [minor, patch]

  - package-ecosystem: npm
    directories:
      - /bench
      - /clients/conformance/frameworks/next
      - /clients/typescript
      - /clients/typescript/test/keyv
      - /docs/site
      - /src/test/resources/clients
      - /src/test/resources/console
    schedule:
      interval: monthly
    ignore:
      # These types must match the required Node.js.
      - dependency-name: "@types/node"
        update-types: ["version-update:semver-major"]
    groups:
      javascript:
        update-types: [minor, patch]
        # The console's copies of these must be replaced in the same change.
        exclude-patterns: [htm, preact]

  - package-ecosystem: pip
    directory: /clients/python
    schedule:
      interval: monthly
    versioning-strategy: increase-if-necessary

  # The default images in the templates of k8s/chart must be updated by hand.
  - package-ecosystem: docker
    directories:
      - /
      - /k8s/components/backup
      - /k8s/components/redis
      - /k8s/restore
    schedule:
      interval: monthly
    ignore:
      - dependency-name: eclipse-temurin
        update-types: ["version-update:semver-major"]

  - package-ecosystem: docker-compose
    directory: /docker
    schedule:
      interval: monthly

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
