// The worker thread that runs the user's own package on platforms without process isolation.
import { parentPort, workerData } from "node:worker_threads";
import type { Package } from "@quorate/core";
import { runPackageCached } from "@quorate/sandbox/node";
import { cacheFolder } from "./cache-folder.ts";

parentPort?.postMessage(await runPackageCached(workerData as Package, cacheFolder()));
