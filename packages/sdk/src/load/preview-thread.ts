// Entry of the thread that runs a person's own package where no provider could run.
import { parentPort, workerData } from "node:worker_threads";
import type { Package } from "@quorate/core";
import { runPackage } from "@quorate/sandbox";

parentPort?.postMessage(await runPackage(workerData as Package));
