// The brush of an overview: which stretch of time is shown, and how it is dragged.

/** Draws the stretch that is shown. */
export function drawBrush(context, scale, view, colours, height) {
  const [left, right] = [Math.max(scale.left, scale.x(view.from)), Math.min(scale.right, scale.x(view.to))];
  context.fillStyle = colours.brush;
  context.strokeStyle = colours.accent;
  context.lineWidth = 1;
  context.beginPath();
  context.roundRect(left, 2.5, Math.max(3, right - left), height - 5, 4);
  context.fill();
  context.stroke();
}

/**
 * A drag within the brush moves it, one that begins elsewhere draws a new one, a click centres it.
 * @param {HTMLElement} element @param {import('../view/stretch.js').Stretch} store @param {() => import('../view/scale.js').Scale} scale
 */
export function listenToBrush(element, store, scale) {
  let drag = null;
  element.addEventListener('pointerdown', (event) => {
    element.setPointerCapture(event.pointerId);
    const { view } = store;
    const time = scale().time(event.offsetX);
    const inside = time > view.from && time < view.to && view.to - view.from < 0.9 * store.length;
    drag = { x: event.offsetX, time, view: inside ? { from: view.from, to: view.to } : null };
  });
  element.addEventListener('pointermove', (event) => {
    if (!drag || Math.abs(event.offsetX - drag.x) < 3) return;
    const now = scale().time(event.offsetX);
    if (drag.view) store.zoomTo(drag.view.from + now - drag.time, drag.view.to + now - drag.time);
    else store.zoomTo(Math.min(now, drag.time), Math.max(now, drag.time));
  });
  element.addEventListener('pointerup', (event) => {
    if (drag && Math.abs(event.offsetX - drag.x) < 3) {
      const { from, to } = store.view;
      const half = Math.min(to - from, store.length / 10) / 2;
      store.zoomTo(drag.time - half, drag.time + half);
    }
    drag = null;
  });
}
