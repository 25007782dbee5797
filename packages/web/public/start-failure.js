// Replaces a blank page with a sentence. It isn't bundled, so it runs in browsers that can't even parse the app.
{
  const sentences = {
    en: "Quorate couldn't start. Reload the page, or update your browser. It needs at least iOS or Safari 16.4, Chrome 111 or Firefox 121.",
    de: "Quorate konnte nicht starten. Laden Sie die Seite neu oder aktualisieren Sie Ihren Browser. Nötig ist mindestens iOS oder Safari 16.4, Chrome 111 oder Firefox 121.",
  };

  const explain = () => {
    const app = document.getElementById("app");
    if (app === null || app.hasChildNodes()) return;

    const note = app.appendChild(document.createElement("p"));
    note.setAttribute("role", "alert");
    note.style.padding = "2rem";
    note.textContent = sentences[navigator.language.slice(0, 2)] || sentences.en;
  };

  // A script that fails to load reports it only to capturing listeners.
  addEventListener("error", explain, true);
  addEventListener("unhandledrejection", explain);
}
