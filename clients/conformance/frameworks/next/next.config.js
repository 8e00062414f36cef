// This setting only shortens the build.
module.exports = { experimental: { cpus: 1 } };
