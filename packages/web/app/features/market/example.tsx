import { useMutation } from "@tanstack/react-query";
import { ArrowRight, Play } from "lucide-react";
import type { ReactNode } from "react";
import { story } from "../../parts/story.ts";
import { routes } from "../../routes.ts";
import { Button, ButtonLink, ErrorNote, Wait } from "../../ui/index.ts";
import styles from "./market.module.css";

/** The button that was pressed is gone: whoever uses the keyboard goes on from here. */
function takeFocus(place: HTMLElement | null): void {
  place?.focus({ preventScroll: true });
}

/** One list, one draw, and why nobody has to believe it yet. */
export function Example(): ReactNode {
  const drawing = useMutation({
    // The engine comes with the first press.
    mutationFn: async () => (await import("./run-story.ts")).runStory(new AbortController().signal),
  });
  const winners = drawing.data;
  return (
    <section className={styles.example} aria-labelledby="example">
      <h2 id="example">Try it: who wins the three tickets?</h2>
      <p className="soft">Seven people want to go, and Ada draws the winners. She's one of the seven.</p>
      <ul className={styles.names} aria-label="People on the list">
        {story.names.map((name) => {
          const place = winners?.indexOf(name) ?? -1;
          return (
            <li key={name} data-won={place >= 0}>
              {name}
              {place >= 0 ? <span className={styles.place}>{place + 1}</span> : undefined}
            </li>
          );
        })}
      </ul>
      {winners === undefined ? (
        <div className="row">
          <Button kind="primary" isDisabled={drawing.isPending} onPress={() => drawing.mutate()}>
            <Play size={16} aria-hidden />
            Draw the winners
          </Button>
          {drawing.isPending ? (
            <Wait>Drawing, in this browser</Wait>
          ) : (
            <span className="soft small">Free. Nothing leaves this browser.</span>
          )}
        </div>
      ) : (
        <div className="stack" role="status" tabIndex={-1} ref={takeFocus}>
          <p>
            <strong>
              {winners.slice(0, -1).join(", ")} and {winners.at(-1)} win.
            </strong>{" "}
            Ada drew them on her own, and won. Would you believe her? Three providers can confirm that the draw was
            computed correctly. In this example, Ada typed the number that decides. In a real draw, she locks the list
            first, and the number comes from a public source.
          </p>
          <div className="row">
            <ButtonLink kind="primary" href={routes.program(story.program, true)}>
              Let three providers check it
              <ArrowRight size={16} aria-hidden />
            </ButtonLink>
          </div>
        </div>
      )}
      {drawing.error === null ? undefined : <ErrorNote error={drawing.error} onRetry={() => drawing.mutate()} />}
    </section>
  );
}
