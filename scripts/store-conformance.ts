// Compiles the conformance packages into test/vectors, for checking other Node versions.
import { writeFileSync } from "node:fs";
import { conformancePackages } from "../packages/sandbox/src/testing/conformance.ts";
import { compressPackages, STORED_PACKAGES } from "../packages/sandbox/src/testing/stored-packages.ts";

const packages = [...conformancePackages.values()].map((make) => make());
writeFileSync(new URL(`../test/vectors/${STORED_PACKAGES}`, import.meta.url), compressPackages(packages));
