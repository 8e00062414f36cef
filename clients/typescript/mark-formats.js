// Declares the module format of each build. Node loads the CommonJS one for both import and require, and bundlers
// load the other for both, so a program never has two copies of a class.

import { copyFileSync, writeFileSync } from "node:fs";

writeFileSync("dist/package.json", JSON.stringify({ type: "commonjs", sideEffects: false }));
writeFileSync("dist/esm/package.json", JSON.stringify({ type: "module", sideEffects: false }));

// Keyv has a class for each format. An ES module gets the one that it imports itself, on top of the CommonJS client.
copyFileSync("dist/esm/keyv.js", "dist/keyv.mjs");
copyFileSync("dist/keyv.d.ts", "dist/keyv.d.mts");
