(() => {
  const { timeline, faults, samples } = JSON.parse(document.getElementById("data").textContent);
  const colour = name => getComputedStyle(document.documentElement).getPropertyValue("--" + name).trim();
  const clock = seconds => Math.floor(seconds / 60) + ":" + String(Math.floor(seconds % 60)).padStart(2, "0");
  const family = kind => ["kill", "pause", "restart", "dead-node", "starve"].includes(kind) ? "process"
      : ["membership", "wipe", "snapshot", "slow-disk"].includes(kind) ? "data" : "network";
  const seconds = timeline.commands.map((_, second) => second + 0.5);
  const end = Math.max(1, seconds.length, ...faults.map(fault => fault.to));
  const LABELS = 90;
  const charts = [];

  // Labels stand upright above their bands, as long as they do not overlap.
  function drawFaults(chart, labelled) {
    const { ctx, bbox } = chart;
    const ratio = devicePixelRatio;
    let free = -Infinity;
    ctx.save();
    ctx.font = 12 * ratio + "px system-ui, sans-serif";
    ctx.textAlign = "left";
    ctx.textBaseline = "middle";
    for (const fault of faults) {
      const left = Math.max(bbox.left, chart.valToPos(fault.from, "x", true));
      const right = Math.min(bbox.left + bbox.width, chart.valToPos(fault.to, "x", true));
      if (right < left) continue;
      const width = Math.max(right - left, ratio);
      ctx.fillStyle = ctx.strokeStyle = colour(family(fault.kind));
      if (fault.applied) {
        ctx.globalAlpha = 0.18;
        ctx.fillRect(left, bbox.top, width, bbox.height);
        ctx.globalAlpha = 1;
        ctx.fillRect(left, bbox.top, width, 3 * ratio);
      } else {
        ctx.setLineDash([4 * ratio, 4 * ratio]);
        ctx.strokeRect(left, bbox.top, width, bbox.height);
      }
      const at = left + Math.min(width / 2, 7 * ratio);
      if (labelled && at >= free) {
        free = at + 13 * ratio;
        ctx.save();
        ctx.translate(at, bbox.top - 4 * ratio);
        ctx.rotate(-Math.PI / 2);
        ctx.fillStyle = colour("text");
        ctx.fillText(fault.kind, 0, 0);
        ctx.restore();
      }
    }
    ctx.restore();
  }

  function point(chart) {
    const at = chart.posToVal(chart.cursor.left, "x");
    document.getElementById("pointed").textContent = faults
        .filter(fault => chart.cursor.left >= 0 && fault.from <= at && at <= fault.to)
        .map(fault => clock(fault.from) + " " + fault.kind + ": " + fault.action)
        .join("; ");
  }

  function zoomAll(chart, scale) {
    const { min, max } = chart.scales.x;
    for (const other of scale === "x" ? charts : []) {
      if (other.scales.x.min !== min || other.scales.x.max !== max) other.setScale("x", { min, max });
    }
  }

  function plot(id, unit, height, data, lines, { y, labelled, bands } = {}) {
    const element = document.getElementById(id);
    const axis = { stroke: () => colour("muted"), grid: { stroke: () => colour("line"), width: 1 }, ticks: { show: false } };
    const chart = new uPlot({
      width: element.clientWidth,
      height,
      padding: [labelled ? LABELS : 10, 16, 0, 0],
      cursor: { sync: { key: "run" } },
      scales: {
        x: { time: false, range: (_, min, max) => min <= data[0][0] && max >= data[0].at(-1) ? [0, end] : [min, max] },
        y: y ?? { range: (_, min, max) => [0, Math.max(1, max * 1.1)] },
      },
      axes: [
        { ...axis, size: 30, incrs: [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1800, 3600, 7200, 21600], values: (_, ticks) => ticks.map(clock) },
        { ...axis, size: 60, label: unit, grid: { ...axis.grid, filter: (_, ticks) => ticks.map(tick => !y || Number.isInteger(Math.log10(tick)) ? tick : null) } },
      ],
      series: [
        { label: "time", value: (_, value) => value == null ? "--" : clock(value) },
        ...lines.map(([label, name, dash]) => ({ label, dash, width: 1.5, stroke: () => colour(name), points: { show: !bands, size: 4 } })),
      ],
      hooks: bands ? { drawClear: [own => drawFaults(own, labelled)], setCursor: [point], setScale: [zoomAll] } : {},
    }, data, element);
    if (bands) charts.push(chart);
    new ResizeObserver(() => chart.setSize({ width: element.clientWidth, height })).observe(element);
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => chart.redraw(false, true));
  }

  if (seconds.length > 1) {
    plot("throughput", "calls per second", 260 + LABELS,
        [seconds, timeline.commands, timeline.reads, timeline.unanswered],
        [["commands", "first"], ["reads", "second", [6, 3]], ["refused or unknown", "third", [2, 2]]],
        { bands: true, labelled: true });
    plot("latency", "latency in ms", 240, [seconds, timeline.median, timeline.slowest],
        [["median", "first"], ["slowest", "third", [2, 2]]], { bands: true, y: { distr: 3 } });
  }

  const processes = [...new Set(samples.map(sample => sample.process))];
  const longest = processes.map(name => samples.filter(sample => sample.process === name))
      .reduce((most, own) => own.length > most.length ? own : most, []);
  if (longest.length > 1) {
    const column = value => longest.map(value);
    plot("resources", "process " + longest[0].process, 220,
        [column(s => s.atMillis / 1000), column(s => s.threads), column(s => s.descriptors), column(s => Math.round(s.heapBytes / 104857.6) / 10)],
        [["threads", "first"], ["descriptors", "second", [6, 3]], ["live heap in MiB", "third", [2, 2]]]);
  }
})();
