import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useEffect } from "react";
import { useParams } from "wouter";
import type { Article } from "../../../documentation.ts";
import { routes } from "../../routes.ts";
import { ErrorNote, Page, Wait } from "../../ui/index.ts";
import styles from "./help.module.css";

const files = import.meta.glob<readonly Article[]>("./*.md", { import: "default" });

/** The help in the reader's language, or else in English. An unknown page shows the contents. */
export default function HelpPage(): ReactNode {
  const { page, heading } = useParams<{ page?: string; heading?: string }>();
  const { data, error, refetch } = useQuery({
    queryKey: ["help"],
    queryFn: () => (files[`./${document.documentElement.lang}.md`] ?? files["./en.md"])?.() ?? [],
    staleTime: Number.POSITIVE_INFINITY,
  });
  const article = data?.find(({ name }) => name === page);
  useEffect(() => {
    if (article === undefined || heading === undefined) return;
    // Navigation scrolls to the top first.
    const frame = requestAnimationFrame(() => document.getElementById(heading)?.scrollIntoView());
    return () => cancelAnimationFrame(frame);
  }, [article, heading]);
  return (
    <Page width="narrow" title={article?.title ?? "Help"} lead={article?.summary}>
      {error === null ? undefined : <ErrorNote error={error} onRetry={() => void refetch()} />}
      {data === undefined && error === null ? <Wait>Loading the page</Wait> : undefined}
      {article === undefined ? undefined : (
        // biome-ignore lint/security/noDangerouslySetInnerHtml: the build renders it from the files beside this one
        <article className={styles.article} dangerouslySetInnerHTML={{ __html: article.html }} />
      )}
      <nav aria-label="Help">
        {data
          ?.filter((other) => other !== article)
          .map(({ name, title, summary }) => (
            <a key={name} className={styles.entry} href={routes.help(name)}>
              {title} <span className="soft">{summary}</span>
            </a>
          ))}
      </nav>
    </Page>
  );
}
