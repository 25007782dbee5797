import { type OpenedResult, openResult, type SealedResult } from "@quorate/sdk";
import { serveTask } from "./ask-worker.ts";

serveTask<SealedResult, OpenedResult>(openResult);
