// A Playwright reporter that writes the lines of scripts/test/reporter.ts to the file in QUORATE_TEST_REPORT.
import { appendFileSync } from "node:fs";
import type { Reporter, TestCase, TestError, TestResult } from "@playwright/test/reporter";
import type { ReportLine } from "./reporter.ts";

const write = (line: ReportLine): void =>
  appendFileSync(process.env.QUORATE_TEST_REPORT ?? "", `${JSON.stringify(line)}\n`);
const formatError = ({ stack, message, value }: TestError): string => stack ?? message ?? value ?? "";

/** Playwright loads the default export. */
export default class ReportWriter implements Reporter {
  onTestEnd(test: TestCase, { status, duration, errors, attachments }: TestResult): void {
    // The path begins with the root, the project and the file.
    const line = { name: test.titlePath().slice(3).join(" > "), file: test.location.file, ms: duration };
    const traces = attachments
      .filter(({ name }) => name === "trace")
      .map(({ path }) => `npx playwright show-trace ${path}`);
    if (status === "passed") write({ type: "pass", ...line });
    else if (status === "skipped") write({ type: "skip", ...line });
    else write({ type: "fail", ...line, detail: [...errors.map(formatError), ...traces].join("\n") });
  }

  onError(error: TestError): void {
    const file = error.location?.file ?? "Playwright";
    write({ type: "fail", name: "nothing fails outside a test", file, ms: 0, detail: formatError(error) });
  }

  onEnd(): void {
    write({ type: "end" });
  }
}
