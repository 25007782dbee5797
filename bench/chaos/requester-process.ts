// A backend that connects and runs one job. Its argument is its task as JSON, and it reports over IPC.
import { connectToMarket, repeatIfRetryable } from "../lib/connect.ts";
import type { Report, Task } from "./requesters.ts";

const { market, network, request }: Task = JSON.parse(process.argv[2] ?? "");
const report = (message: Report): void => void process.send?.(message);
const { signal } = new AbortController();

async function runJob(): Promise<void> {
  const connection = await connectToMarket(market, network);
  const { jobId, text } = await connection.runJob(request, {
    onEvent: (event) => "jobId" in event && report({ event: { type: event.type, jobId: event.jobId } }),
  });
  report({ output: { jobId, text } });
}

// The parent stops this process, so an exit can't overtake the last report.
process.channel?.ref();
await repeatIfRetryable(runJob, signal, (retry) => report({ retry }));
