// These settings only shorten the build.
module.exports = { outputFileTracing: false, experimental: { cpus: 1 } };
