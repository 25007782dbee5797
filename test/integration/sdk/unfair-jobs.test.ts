import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { type CheckCertificateOptions, checkCertificate, encodeCertificate, parseCertificate } from "@quorate/sdk";
import { previewPackage } from "@quorate/sdk/internal/steps";
import { mockJobMarket } from "@quorate/sdk/testing";
import { findMisleading, unfairJobs } from "./unfair-jobs.ts";

describe("the first sentence names the flaw of a job where", () => {
  for (const job of unfairJobs) {
    test(job.name, async () => {
      const prepared = await job.prepare();
      const run = await previewPackage(prepared.package);
      assert.equal(run.kind, "ok", "honest providers agree on a result");
      const market = mockJobMarket();
      const honest = parseCertificate(market.certificate(run.output, { prepared, shows: job.shows }));
      const text = encodeCertificate(job.edit?.(honest) ?? honest);
      const options: CheckCertificateOptions = {
        ...market,
        knownProviders: job.hasOwnProviders ? [] : market.providers,
      };

      const { verdict, sentence, explanation, facts, caveats } = await checkCertificate(text, options);
      const program = facts.find(({ id }) => id === "program")?.text;
      assert.equal(verdict, "accepted", sentence);
      assert.equal(findMisleading(job, { sentence, text: `${explanation} ${program}` }), undefined);
      for (const { clause } of caveats) assert.ok(sentence.includes(clause), clause);
      for (const fact of facts) assert.doesNotMatch(fact.text, /\n/);

      const required = await checkCertificate(text, { ...options, accepts: { ...market.accepts, program: "draw" } });
      assert.equal(required.verdict, job.isRealDraw ? "accepted" : "refused");
    });
  }
});
