import type { AnnouncedDraw } from "@quorate/sdk/certificates";
import { writeAnnouncement } from "@quorate/sdk/internal";
import type { ReactNode } from "react";
import { explain } from "../../lib/explain.ts";
import { CopyTextButton } from "../../ui/copy-text-button.tsx";
import { Note } from "../../ui/index.ts";
import styles from "./announcement-card.module.css";
import type { FormStep } from "./form-steps.ts";
import type { ShownMapping } from "./table/sheet.ts";
import type { StoredDraft } from "./use-draft.ts";
import type { Ready } from "./use-ready.ts";

/** The text that an organizer publishes, and that readers paste into the certificate's page. */
export function AnnouncementCard({
  stored: { draft, change },
  ready: { program, settings },
  shown,
  draw,
}: {
  readonly stored: StoredDraft;
  readonly ready: Ready;
  readonly shown: ShownMapping | undefined;
  readonly draw?: AnnouncedDraw;
}): ReactNode {
  let text: string;
  try {
    text = writeAnnouncement({ program, settings, draw, ...shown?.announced });
  } catch (error) {
    return <Note tone="warn">{explain(error).message}</Note>;
  }

  const hasChanged = draft.announced !== undefined && draft.announced !== text;
  return (
    <>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reachable by keyboard */}
      <section className={styles.text} aria-label="Announcement" lang="en" tabIndex={0}>
        {text}
      </section>
      {hasChanged && (
        <Note tone="warn">
          <p>
            The rules have changed since you copied them. If you published that text, undo the change, or readers can't
            verify the result.
          </p>
        </Note>
      )}
      <CopyTextButton
        key={text}
        kind="secondary"
        text={text}
        label="Copy the announcement"
        done="Copied. Now publish it"
        onCopied={() => change({ announced: text })}
      />
    </>
  );
}

/** A boxed step of the form. */
export function StepCard({
  title,
  step,
  children,
}: {
  readonly title: string;
  readonly step?: FormStep;
  readonly children: ReactNode;
}): ReactNode {
  return (
    <div className={styles.step} data-step={step}>
      <h3>{title}</h3>
      {children}
    </div>
  );
}
