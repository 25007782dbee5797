// The worker thread that runs the user's own package on platforms without process isolation.
import { parentPort, workerData } from "node:worker_threads";
import type { Package } from "@quorate/core";
import { runPackageCached } from "@quorate/sandbox/node";
import type { PreviewOptions } from "../programs/preview-package.ts";
import { cacheFolder } from "./cache-folder.ts";

const { pkg, preview } = workerData as { readonly pkg: Package; readonly preview: PreviewOptions };
parentPort?.postMessage(await runPackageCached(pkg, cacheFolder(), preview));
