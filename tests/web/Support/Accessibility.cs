using System.Text.Json;
using Microsoft.Playwright;

namespace Ham4Db.Web.Tests.Support;

/// <summary>Looks at a page with axe.</summary>
internal static class Accessibility
{
    // A rule's impact is that of all its findings: the lesser rules need not run.
    private const string Run = """
        async () => (await axe.run(document, {
          resultTypes: ['violations'],
          rules: Object.fromEntries(axe._audit.rules.filter(r => r.impact === 'minor' || r.impact === 'moderate').map(r => [r.id, { enabled: false }])),
        })).violations
          .filter(v => v.impact === 'serious' || v.impact === 'critical')
          .map(v => `${v.id} (${v.impact}): ${v.nodes.slice(0, 3).map(n => n.target.join(' ') + ' ' + (n.any[0]?.message ?? n.failureSummary)).join(' | ')}`)
        """;

    private static readonly string Script = Path.Combine(Repository.Page, "node_modules", "axe-core", "axe.min.js");

    /// <summary>Serious and critical findings.</summary>
    public static async Task<string[]> CheckAsync(IPage page)
    {
        // Evaluated by the debugger: the page's own policy lets nobody put a script in.
        if (!await page.EvaluateAsync<bool>("'axe' in window"))
        {
            await page.EvaluateAsync(await File.ReadAllTextAsync(Script) + "; undefined");
        }
        return JsonSerializer.Deserialize<string[]>((await page.EvaluateAsync<JsonElement>(Run)).GetRawText())!;
    }
}
