// The worker thread that runs the user's own package on platforms without process isolation.
import { parentPort, workerData } from "node:worker_threads";
import type { Package } from "@quorate/core";
import { runPackage } from "@quorate/sandbox";

parentPort?.postMessage(await runPackage(workerData as Package));
