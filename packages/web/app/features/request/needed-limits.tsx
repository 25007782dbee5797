import { type Package, ReportCode } from "@quorate/core";
import { measureLimits } from "@quorate/sdk";
import { type ReactNode, useEffect, useState } from "react";
import { Button, ErrorNote, Wait } from "../../ui/index.ts";
import { run } from "../../workers/run.ts";

/** Runs a program that hit a limit again with higher ones, on request, and says which limits would do. */
export function NeededLimits({ pkg }: { readonly pkg: Package }): ReactNode {
  const [asked, setAsked] = useState<Package>();
  const [found, setFound] = useState<{ readonly pkg: Package; readonly text?: string; readonly error?: unknown }>();
  useEffect(() => {
    if (asked !== pkg) return;
    const stop = new AbortController();
    describeNeeds(pkg, stop.signal).then(
      (text) => stop.signal.aborted || setFound({ pkg, text }),
      (error: unknown) => stop.signal.aborted || setFound({ pkg, error }),
    );
    return () => stop.abort();
  }, [asked, pkg]);
  if (found?.pkg === pkg) return found.text === undefined ? <ErrorNote error={found.error} /> : <p>{found.text}</p>;
  if (asked === pkg) return <Wait>Running it with higher limits</Wait>;
  return (
    <div className="row">
      <Button isSmall onPress={() => setAsked(pkg)}>
        Find out how much it needs
      </Button>
    </div>
  );
}

async function describeNeeds(pkg: Package, signal: AbortSignal): Promise<string> {
  const { needed } = await measureLimits(pkg, {
    async run(raised) {
      const ended = await run(raised, signal);
      if ("usage" in ended) return ended;
      const usage = { fuel: 0, memoryBytes: 0, outputBytes: 0, elapsedMs: raised.manifest.limits.wallTimeMs };
      return { kind: "report", code: ReportCode.WallTime, detail: "", usage };
    },
  });
  if (needed === undefined) return "It doesn't finish with much higher limits either. Give it less to do.";
  const steps = Math.ceil(needed.fuel / 1_000_000);
  const memory = Math.ceil(needed.memoryBytes / 2 ** 20);
  const output = Math.ceil(needed.outputBytes / 1_024);
  const seconds = Math.ceil(needed.wallTimeMs / 1_000);
  return `It finishes with these limits: ${seconds} s, ${steps} million steps, ${memory} MiB of memory and ${output} KiB of output.`;
}
