
for (const history of document.querySelectorAll(".history:has(.pairs)")) {
  const [grid, panel, incompatibilities, timeline] = ["table", ".panel", ".incompatibilities", ".timeline"].map((it) => history.querySelector(it));
  const rows = grid.tBodies[0].rows;
  const cell = (writer, reader) => rows[writer]?.cells[reader + 1];
  const place = (td) => [td.parentNode.sectionRowIndex, td.cellIndex - 1];
  const make = (tag, text) => Object.assign(document.createElement(tag), { textContent: text });
  const focus = (td) => Object.assign(td, { tabIndex: 0 }).focus();
  const opening = grid.querySelector("[data-opening]");
  let selected = opening ?? cell(rows.length - 1, 0);
  selected.tabIndex = 0;

  // Returns a lookup for an element's findings between two versions, preferring those of the same rule.
  function changes(one, other) {
    const first = Number(grid.dataset.first) + 1;
    const steps = [...timeline.children].reverse().slice(first + Math.min(one, other), first + Math.max(one, other));
    const found = steps.flatMap((step) => [...step.querySelectorAll(".finding:not(.info)")].map((it) => [step, it]));
    return ({ element, rule }) => {
      const all = found.filter(([, it]) => it.dataset.element === element);
      const same = all.filter(([, it]) => it.dataset.rule === rule);
      return same.length > 0 ? same : all;
    };
  }

  function select(td) {
    selected.tabIndex = -1;
    selected.removeAttribute("aria-selected");
    selected = td;
    td.tabIndex = 0;
    td.setAttribute("aria-selected", "true");

    const [writer, reader] = place(td);
    const heads = [rows[writer].cells[0], grid.tHead.rows[0].cells[reader + 1]];
    grid.querySelectorAll(".current").forEach((it) => it.classList.remove("current"));
    heads.forEach((it) => it.classList.add("current"));
    const meaning = history.querySelector(`[data-sign=${td.classList[0]}] :last-child`).textContent;
    const title = make("h4", `Writer ${heads[0].textContent}, reader ${heads[1].textContent}: ${meaning}`);

    const [list, about] = [make("ul", ""), changes(writer, reader)];
    const ids = td.dataset.why?.split(" ") ?? [];
    for (const id of ids) {
      const item = list.appendChild(incompatibilities.children[id].cloneNode(true));
      for (const [step, finding] of about(item.dataset)) {
        const copy = item.appendChild(finding.cloneNode(true));
        copy.open = id === ids[0];
        copy.querySelector("summary > :last-child").prepend(make("b", step.querySelector(".name").textContent), ": ");
      }
    }
    panel.replaceChildren(title, list);
    if (ids.length >= grid.dataset.most) {
      panel.append(make("p", `Showing the first ${ids.length} incompatibilities. To see them all, check one version against the other.`));
    }
  }

  // Selection follows focus, and the whole grid is a single tab stop.
  grid.addEventListener("click", ({ target }) => target.matches("td") && focus(target));
  grid.addEventListener("keydown", (event) => {
    const [writer, reader] = place(selected);
    const last = rows.length - 1;
    const next = {
      ArrowUp: [writer - 1, reader], ArrowDown: [writer + 1, reader],
      ArrowLeft: [writer, reader - 1], ArrowRight: [writer, reader + 1],
      PageUp: [writer - 10, reader], PageDown: [writer + 10, reader],
      Home: [writer, 0], End: [writer, last],
    }[event.key];
    if (!next || event.altKey || event.metaKey) return;
    event.preventDefault();
    focus(cell(...next.map((at) => Math.max(0, Math.min(last, at)))));
  });
  grid.addEventListener("focusin", ({ target }) => target.matches("td") && select(target));

  // Select the latest break on load. Scroll only the grid, so that the conclusion stays visible.
  if (opening) {
    select(opening);
    const frame = grid.parentNode;
    frame.scrollTo(opening.offsetLeft - frame.clientWidth / 2, opening.offsetTop - frame.clientHeight / 2);
  }
}
