import { makePackage, type PreparedPackage } from "@quorate/sdk/steps";
import { serveTask } from "./ask-worker.ts";
import { interpreted } from "./interpreted.ts";
import type { PackParameters } from "./pack.ts";

serveTask<PackParameters, PreparedPackage>(async ({ manifest, files, ...options }) =>
  makePackage({ ...options, ...(await interpreted({ manifest, files })) }),
);
