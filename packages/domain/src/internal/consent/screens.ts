import { valuesOf } from "@quorate/proofs/internal";
import type { DomainConfig } from "../config.ts";
import { formatIntervals, formatName, formatStatement, formatValue } from "./format.ts";
import { CODE_GUARD, type Content, type Html, html, renderPage } from "./layout.ts";
import type { Link } from "./links.ts";
import type { CodeProblem, LoginProblem } from "./login-problems.ts";
import type { Obstacle, Review } from "./review.ts";
import type { IssuerSession, View } from "./sessions.ts";
import type { Ending, Words } from "./words.ts";

/** What has just happened. An `unsent` "I agree" didn't take effect. */
export type Notice = "signedOut" | "unsent" | "recordChanged";

/** What the consent page shows. */
export type Screen = { readonly signedInAs?: string | undefined; readonly notice?: Notice | undefined } & (
  | { readonly kind: "start"; readonly link: Link; readonly problem: LoginProblem | undefined }
  | { readonly kind: "code"; readonly link: Link; readonly problem?: CodeProblem }
  | { readonly kind: "review"; readonly link: Link; readonly review: Review }
  | { readonly kind: "obstacle"; readonly link: Link; readonly obstacle: Obstacle }
  | { readonly kind: Ending; readonly link?: Link }
);

type Site = Pick<DomainConfig, "name" | "identifier" | "login" | "privacyUrl" | "contact"> & {
  readonly words: Words;
  /** Set while the person is signed in at the issuer. */
  readonly issuerSession: IssuerSession | undefined;
  readonly view: View | undefined;
};
type ScreenOfKind<Kind> = Extract<Screen, { readonly kind: Kind }>;

/** Writes a screen as a whole page. */
export function renderScreen(screen: Screen, site: Site): string {
  const { name: provider, words, view } = site;
  const { signedInAs, notice } = screen;
  const frame = {
    provider,
    language: words.locale,
    view,
    signedInAs: signedInAs && html`<small>${words.labels.signedInAs} <bdi>${signedInAs}</bdi></small>`,
    idleWarning: view && showIdleWarning(words),
    links: showLinks(site),
  };

  const content = addSignOut(getContent(screen, site), screen, site);
  const body = html`${notice && showAlert(words.sentences[notice])}${content.body}`;
  return renderPage(frame, { ...content, body });
}

/** Its link loads the screen again, which renews the session. */
function showIdleWarning({ labels, sentences }: Words): Html {
  const more = html`<a href="">${labels.moreTime}</a>`;
  return html`<p id="idle" class="alert" role="alert" hidden>${sentences.idleSoon} ${more}</p>
    <noscript><p class="alert">${sentences.idleLimit} ${more}</p></noscript>`;
}

function showLinks({ privacyUrl, contact, words: { labels } }: Site): Html | undefined {
  if (privacyUrl === undefined && contact === undefined) return undefined;

  const showLink = (url: string | undefined, label: string) =>
    url && html`<a href="${url}" target="_blank" rel="noreferrer">${label}</a>`;
  const contactUrl = contact && (URL.canParse(contact) ? contact : `mailto:${contact}`);
  return html`<nav>${showLink(privacyUrl, labels.privacy)}${showLink(contactUrl, labels.contact)}</nav>`;
}

function getContent(screen: Screen, site: Site): Content {
  switch (screen.kind) {
    case "start":
      return showStart(screen, site);
    case "code":
      return showCode(screen, site);
    case "review":
      return showReview(screen, site);
    case "obstacle":
      return showObstacle(screen, site);
    default:
      return showEnding(screen, site);
  }
}

function showStart({ link, problem }: ScreenOfKind<"start">, { words }: Site): Content {
  const { labels, sentences } = words;
  return {
    title: labels.startTitle,
    body: html`${problem && showAlert(words.loginProblems[problem])}
      ${showQuestion(link, words)}
      <p>${sentences.seeFirst}</p>
      <small>${sentences.checkAddress}</small>`,
    actions: [
      showButton("login", labels.signIn),
      showButton("decline", labels.decline),
      html`<a href="?code">${labels.useCode}</a>`,
    ],
  };
}

function showCode({ link, problem }: ScreenOfKind<"code">, { words, login }: Site): Content {
  const { labels, sentences } = words;
  return {
    title: labels.codeTitle,
    body: html`${problem === undefined ? showQuestion(link, words) : showAlert(words.codeProblems[problem])}
      <label>${labels.code}
        <input form="form" name="code" maxlength="64" autocomplete="off" autocapitalize="characters" spellcheck="false">
      </label>
      <label><input form="form" type="checkbox" name="remember">${labels.remember}</label>
      <small>${sentences.seeFirst} ${sentences.getCode}</small>
      <small>${sentences.ownKey}</small>${CODE_GUARD}`,
    actions: [
      showButton("code", labels.next),
      showButton("decline", labels.decline),
      login && showButton("login", labels.signIn),
    ],
  };
}

function showReview({ link, review }: ScreenOfKind<"review">, { words }: Site): Content {
  const { labels, sentences } = words;
  const { record, answer, token, sentPapers } = review;
  const sentName = sentPapers && html`<dt>${labels.sentName}</dt><dd><bdi>${sentPapers.name}</bdi></dd>`;

  const fields = record.kind === "attribute" ? [record.attribute] : record.scorecard.fields;
  const values = fields.map((field, index) => {
    const value = formatValue(valuesOf(record)[index] ?? 0n, field, words);
    return html`<dd>${formatName(field, words)}: <b>${value}</b></dd>`;
  });

  return {
    title: answer ? labels.shareYes : labels.shareNo,
    body: html`${showWarning(review, words)}
      ${showQuestion(link, words, sentName)}
      <dl><dt>${labels.record}</dt>${values}</dl>
      <small>${sentences.alsoSent} ${sentences.forever}</small>
      <input form="form" type="hidden" name="token" value="${token}">`,
    actions: [showButton("agree", labels.agree), showButton("decline", labels.decline)],
  };
}

function showWarning({ knowledge: { isClosingIn, revealed } }: Review, words: Words): Html | undefined {
  if (!isClosingIn) return undefined;

  const { closingIn, together } = words.sentences;
  const ranges = revealed.values.map(({ attribute, intervals }) => formatIntervals(intervals, attribute, words));
  return showAlert(ranges.length === 0 ? closingIn : `${closingIn} ${together} ${ranges.join("; ")}.`);
}

function showObstacle({ obstacle }: ScreenOfKind<"obstacle">, site: Site): Content {
  const { words, identifier } = site;
  const [title, advice] = words.obstacles[obstacle];
  const needed =
    obstacle === "otherPerson" &&
    identifier &&
    html`<dl><dt>${words.labels.identifier}</dt><dd>${formatName({ name: identifier }, words)}</dd></dl>`;

  const actions = [showButton("decline", words.labels.decline)];
  const mayBeWrongLogin = site.login !== undefined && ["otherPerson", "unknownLogin"].includes(obstacle);
  return {
    title,
    body: html`<p>${advice}</p>${needed}<small>${words.sentences.noReason}</small>`,
    actions: mayBeWrongLogin ? [showButton("switch", words.labels.switchAccount), actions] : actions,
  };
}

function showEnding({ kind: ending, link, notice }: ScreenOfKind<Ending>, { words }: Site): Content {
  const [title, advice] = words.endings[ending];
  const body = html`<p>${advice}</p>`;
  if (ending === "sending")
    return { title, body: html`<progress aria-label="${title}"></progress>${body}`, actions: [] };
  if (ending === "failed") return { title, body, actions: [html`<a href="?">${words.labels.retry}</a>`] };

  // Whoever sees `ended` may be the device's next user, and the asker's site may show them its decision.
  if (ending === "ended")
    return {
      title,
      body: html`${body}${notice !== "unsent" && html`<p><b>${words.sentences.ifAgreed}</b></p>`}`,
      actions: [],
    };

  const back = link?.returnUrl;
  return { title, body, actions: [back && html`<a href="${back}">${words.labels.backTo} ${new URL(back).host}</a>`] };
}

/** Offers "Sign out" while any session is open, and warns once only the issuer's is left. */
function addSignOut(content: Content, { kind, signedInAs }: Screen, { issuerSession, view, words }: Site): Content {
  const { labels, sentences } = words;
  const isLastScreen = ["sent", "declined", "delayed"].includes(kind);
  // A logout that doesn't lead back mustn't replace the screen that leads to the asker.
  const needsTab = (isLastScreen || kind === "sending") && issuerSession?.canEnd === true && !issuerSession.leadsBack;
  const button = showButton("signOut", labels.signOut, needsTab);
  const canSignOut =
    signedInAs !== undefined || kind === "obstacle" || view !== undefined || issuerSession?.canEnd === true;
  const actions = [content.actions, canSignOut && button];
  if (signedInAs !== undefined || issuerSession === undefined) return { ...content, actions };

  const advice = issuerSession.canEnd ? sentences.signOutHere : sentences.signOutElsewhere;
  const body = html`${content.body}${showAlert(`${sentences.stillSignedIn} ${advice}`)}${needsTab && html`<small>${sentences.signOutTab}</small>`}`;
  return { ...content, body, actions: isLastScreen && issuerSession.canEnd ? actions.toReversed() : actions };
}

function showQuestion({ request, returnUrl }: Link, words: Words, more?: Html): Html {
  const { labels } = words;
  const site = returnUrl && html` <small>${new URL(returnUrl).host}</small>`;
  return html`<dl>
    <dt>${labels.question}</dt><dd><b>${formatStatement(request.statement, words)}</b></dd>
    <dt>${labels.asker}</dt><dd><bdi>${request.askerName ?? labels.unnamed}</bdi>${site}</dd>${more}
  </dl>`;
}

function showButton(action: string, label: string, opensTab = false): Html {
  return html`<button name="action" value="${action}"${opensTab && html` formtarget="_blank"`}>${label}</button>`;
}

function showAlert(text: string): Html {
  return html`<p class="alert" role="alert">${text}</p>`;
}
