import { type OpenedResult, openResult, type SealedResult } from "@quorate/sdk/internal/steps";
import { serveTask } from "./ask-worker.ts";

serveTask<SealedResult, OpenedResult>(openResult);
