namespace Ham4Db.Production.Tests;

/// <summary>Debian's Django and MediaWiki, with the account that <c>create</c> prints, through the router.</summary>
public sealed class ApplicationTests(Supplies supplies)
{
    private const string Manage = "python3 /root/site/manage.py";
    private const string Wiki = "php /usr/share/mediawiki/maintenance/run.php";
    private const string WikiSettings = "--conf /root/wiki/LocalSettings.php";

    [Theory, LongData("mariadb"), LongData("postgresql")]
    public async Task Real_applications_install_and_keep_their_data_across_a_failover(string engine)
    {
        await using var lab = new Lab(supplies, engine);
        using var shop = new Shop(lab) { WaitsForever = true };
        await lab.AddAsync(["m1", "lb1", .. shop.Servers]);
        await shop.FollowManualAsync();
        await shop.StartWritingAsync();
        await lab.RunAsync("lb1", InstallDjango(lab, shop.Password));
        await lab.RunAsync("lb1", InstallMediaWiki(lab, shop.Password));
        await UseAsync(lab, shop, "Before");

        await shop.SurviveAsync("power failure", () => ProductionTests.FailPrimaryAsync(lab, shop, "off", "on"));

        await UseAsync(lab, shop, "After");
        Assert.Equal("2", await lab.QueryAsync("db1", "SELECT COUNT(*) FROM auth_user"));
        Assert.Equal("Written Before", await lab.RunAsync("lb1", $"{Wiki} getText {WikiSettings} Before"));
    }

    private static string InstallDjango(Lab lab, string password) =>
        $$"""
            mkdir /root/site; django-admin startproject shop /root/site
            cat >>/root/site/shop/settings.py <<'END'
            DATABASES = {'default': {'ENGINE': 'django.db.backends.{{(lab.IsPostgreSql ? "postgresql" : "mysql")}}',
                'HOST': 'lb1', 'PORT': 5000, 'NAME': 'shop', 'USER': 'shop', 'PASSWORD': '{{password}}'} }
            END
            {{Manage}} migrate
            """;

    private static string InstallMediaWiki(Lab lab, string password)
    {
        var server = lab.IsPostgreSql ? "--dbtype postgres --dbserver lb1 --dbport 5000" : "--dbserver lb1:5000";
        return $"mkdir /root/wiki; {Wiki} install {server} --dbname shop --dbuser shop --dbpass '{password}' --confpath /root/wiki --pass own-long-password Shop Admin";
    }

    private static async Task UseAsync(Lab lab, Shop shop, string name)
    {
        await lab.RunAsync("lb1", $"{Manage} createsuperuser --noinput --username {name} --email {name}@example.com");
        await lab.RunAsync("lb1", $"echo 'Written {name}' | {Wiki} edit {WikiSettings} {name}");
        if (!lab.IsPostgreSql)
        {
            var routines =
                $"CREATE FUNCTION one{name}() RETURNS INT RETURN 1; CREATE TRIGGER on{name} BEFORE INSERT ON auth_user FOR EACH ROW SET NEW.first_name = one{name}()";
            await lab.RunAsync(
                "lb1",
                $"{lab.MySqlClient} -h lb1 -P 5000 -u shop -p{shop.Password} shop -e '{routines}'"
            );
        }
    }
}
